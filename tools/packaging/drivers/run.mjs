// `node run.mjs <main program> <context as JSON>` prints the result of the program as JSON.
const [program, context] = process.argv.slice(2);
const { main } = await import(program);
process.stdout.write(JSON.stringify(await main(JSON.parse(context))));

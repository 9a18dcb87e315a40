import { writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import {
  createKeyPair,
  createVerifier,
  IdentityError,
  parseKeys,
  signCard,
} from '@aepkit/identity';
import { errorMessage } from '@aepkit/utils';
import { readSecretFile, readTextFile, syncFolder } from '@aepkit/utils/files';
import { Command } from '@commander-js/extra-typings';

import { CliError, collect, EXIT, positive, UsageError } from './command.js';
import type { Context } from './context.js';

const DAY_MS = 86_400_000;
const MAX_DAYS = 3650;

export function identityCommand(context: Context) {
  const command = new Command('identity').description('Sign and verify agent identity documents.');

  command
    .command('keygen')
    .description('Create a private key for an operator, and print its public key.')
    .argument('<key>', 'New file for the private key')
    .requiredOption('--operator <name>', 'Who runs the agents, such as your company')
    .addHelpText('after', '\nExample: aep identity keygen acme.key --operator acme >> trusted-keys')
    .action(async (file, { operator }) => {
      const { privateKey, publicKey } = await createKeyPair(operator);
      const text = `${JSON.stringify(privateKey)}\n`;
      await withErrorPrefix(`cannot create ${file}`, async () => {
        await writeFile(file, text, { flag: 'wx', mode: 0o600, flush: true });
        await syncFolder(dirname(file));
      });
      await context.print(JSON.stringify(publicKey));
      context.say(`created ${file}. Add the public key to your identity-keys file`);
    });

  command
    .command('sign')
    .description('Print an identity document for an agent.')
    .argument('<key>', 'File with the private key')
    .requiredOption('--agent <name>', 'Name of the agent')
    .option('--days <n>', `How long the document is valid, at most ${MAX_DAYS}`, positive, 30)
    .option(
      '--accepts <type>',
      'A command that the agent accepts, such as control.cancel (repeatable)',
      collect,
    )
    .option('--endpoints <url>', 'A URL of the agent (repeatable)', collect)
    .addHelpText(
      'after',
      '\nExample: aep identity sign acme.key --agent deploy-bot > deploy-bot.card',
    )
    .action(async (file, { days, ...claims }) => {
      if (days > MAX_DAYS) throw new UsageError(`--days must be at most ${MAX_DAYS}`);
      const validUntil = new Date(Date.now() + days * DAY_MS).toISOString();
      const card = await withErrorPrefix(`cannot sign with ${file}`, async () => {
        const [key] = parseKeys(await readSecretFile(file));
        return await signCard({ ...claims, valid_until: validUntil }, key);
      });
      await context.print(card);
    });

  command
    .command('verify')
    .description('Check an identity document, and print its claims as JSON.')
    .argument('<card>', 'File with the document, as a compact JWS')
    .requiredOption('--keys <file>', 'File with the public keys that you trust')
    .addHelpText('after', '\nExample: aep identity verify deploy-bot.card --keys trusted-keys')
    .action(async (file, { keys }) => {
      const verifier = await withErrorPrefix(`cannot use ${keys}`, () =>
        createVerifier(parseKeys(readTextFile(keys))),
      );
      const claims = await withErrorPrefix(`cannot verify ${file}`, () =>
        verifier.verify(readTextFile(file).trim()),
      );
      await context.print(JSON.stringify(claims));
    });
  return command;
}

/** Runs a step, prefixing any error with `prefix`. */
async function withErrorPrefix<T>(prefix: string, step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (cause) {
    const code = cause instanceof IdentityError ? ` (${cause.code})` : '';
    throw new CliError(`${prefix}: ${errorMessage(cause)}${code}`, EXIT.failure, { cause });
  }
}

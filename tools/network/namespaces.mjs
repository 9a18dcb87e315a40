import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';

const children = new Set();
process.once('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

/** Returns whether this process can create namespaces and join them with a cable. */
export function canCreateNamespaces() {
  const probe = 'nsenter --version && ip link add type veth';
  try {
    execFileSync('unshare', ['--net', 'sh', '-c', probe], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/** Starts a program that ends with this process at the latest. */
function start(command, args, options) {
  const child = spawn(command, args, options);
  children.add(child);
  child.once('exit', () => children.delete(child));
  return child;
}

/** A namespace has no name, so it goes away with its last process. */
async function createNamespace() {
  const holder = start('unshare', ['--net', 'sh', '-c', 'echo ready; exec cat']);
  await once(holder.stdout, 'data');
  const enter = ['--target', String(holder.pid), '--net'];
  return {
    pid: holder.pid,
    ip: (words) => execFileSync('nsenter', [...enter, 'ip', ...words.split(' ')]),
    /** Starts a Node program in the namespace. `nsenter` becomes it, so signals reach it. */
    node: (args, env) => start('nsenter', [...enter, process.execPath, ...args], { env }),
  };
}

/** Creates two namespaces with these IP addresses, and a cable between them. */
export async function createNetwork(addresses) {
  const ends = await Promise.all(addresses.map(createNamespace));
  ends[0].ip(`link add cable0 type veth peer name cable1 netns ${ends[1].pid}`);
  for (const [index, { ip }] of ends.entries()) {
    ip(`address add ${addresses[index]}/24 dev cable${index}`);
    ip(`link set cable${index} up`);
    ip('link set lo up');
  }
  return ends;
}

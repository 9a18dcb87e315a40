import { isLiteral } from '../placeholders.js';
import type { Rule } from '../rule.js';

/** A program that takes a secret as an argument. */
interface Program {
  /** What its rule is called. */
  readonly label: string;
  readonly name: RegExp;
  /** What precedes the secret. A space in it stands for any {@link SEPARATOR}. */
  readonly option: RegExp;
  /** One example of each kind. {@link Rule} explains the notation. */
  readonly secret: string;
  readonly harmless: string;
}

/** Whitespace, `=`, or the comma between two strings in a list. */
const SEPARATOR = String.raw`(?:["']?(?:,\s*|\s+)|=)`;

const PROGRAMS: readonly Program[] = [
  {
    label: 'sshpass',
    name: /\bsshpass\b/,
    option: /-p ?/,
    secret: 'sshpass -p ⟦pw⟧ ssh h',
    harmless: 'sshpass -f file ssh h',
  },
  {
    label: 'MySQL and MariaDB clients',
    name: /\b(?:mysql\w*|mariadb[\w-]*)\b/,
    option: /-p(?=[^\s=])/,
    secret: 'mysql -u root -p⟦S3cret⟧ db',
    harmless: 'mysql -u root -p',
  },
  {
    label: 'redis-cli',
    name: /\bredis-cli\b/,
    option: /(?:-a|auth|AUTH) /,
    secret: 'redis-cli -h x -a ⟦pw⟧',
    harmless: 'redis-cli -h x',
  },
  {
    label: 'login commands and clients that take -p',
    name: /\b(?:login|twine|expo|eas|mongo\w*|psftp|plink|tsql|isql|jfrog|psexec|rdesktop)\b/i,
    option: /-pw? /,
    secret: 'docker login -u me -p ⟦pw⟧ reg',
    harmless: 'docker run -p 80:80 x',
  },
  {
    label: '7z and rar',
    name: /\b(?:7z|unrar|rar)\b/,
    option: /-h?p(?=[^\s=])/,
    secret: '7z x a.7z -p⟦pw⟧',
    harmless: '7z x a.7z -oout',
  },
  {
    label: 'LDAP tools and the macOS keychain',
    name: /\bldap\w+|\bsecurity\b/,
    option: /-w /,
    secret: 'ldapsearch -D x -w ⟦pw⟧',
    harmless: 'ldapsearch -W -D x',
  },
  {
    label: 'programs that take -P',
    name: /\b(?:sqlcmd|bcp|zip|unzip|mosquitto_\w+|ipmitool)\b/,
    option: /-P ?/,
    secret: 'sqlcmd -U sa -P ⟦pw⟧',
    harmless: 'zip -r out.zip dist',
  },
  {
    label: 'openssl',
    name: /\bopenssl\b/,
    option: /(?:-pass(?:in|out)? pass:|-[kK] )/,
    secret: 'openssl rsa -passin pass:⟦pw⟧',
    harmless: 'openssl rand -hex 16',
  },
  {
    label: 'keytool and jarsigner',
    name: /\b(?:keytool|jarsigner)\b/,
    option: /-(?:(?:src|dest)?(?:store|key)pass|new) /,
    secret: 'keytool -list -storepass ⟦pw⟧',
    harmless: 'keytool -list',
  },
  {
    label: 'htpasswd',
    name: /\bhtpasswd\b/,
    option: /-\w{0,6}b\w{0,6} \S{1,128} \S{1,64} /,
    secret: 'htpasswd -cb f bob ⟦pw⟧',
    harmless: 'htpasswd -c f bob',
  },
  {
    label: 'ssh-keygen',
    name: /\bssh-keygen\b/,
    option: /-[NP] ?(?=[^\s"']|["'][^"'])/,
    secret: 'ssh-keygen -t ed25519 -N "⟦a b⟧" -f k',
    harmless: 'ssh-keygen -N "" -f k',
  },
  {
    label: 'commands that store a secret',
    name: /\bsecrets? |\bsecretsmanager\b|SecureString/,
    option: /(?:-b|--body|--value|--secret-string) /,
    secret: 'gh secret set X -b ⟦pw⟧',
    harmless: 'gh secret set X < file',
  },
  {
    label: 'setx',
    name: /\bsetx\b/i,
    option: /\w{0,64}(?:PASS|SECRET|TOKEN|KEY)\w{0,64} /,
    secret: 'setx DB_PASSWORD "⟦a b⟧"',
    harmless: 'setx EDITOR vim',
  },
  {
    label: 'nmcli',
    name: /\bnmcli\b/,
    option: /password /,
    secret: 'nmcli dev wifi connect Home password ⟦wifi-1234⟧',
    harmless: 'nmcli dev wifi list',
  },
  {
    label: 'oathtool',
    name: /\boathtool\b/,
    option: /(?:-b|--base32) (?=\w)/,
    secret: 'oathtool --totp -b ⟦JBSWY3DPEHPK3PXP⟧',
    harmless: 'oathtool --version',
  },
  {
    label: 'net use',
    name: /\bnet\b/i,
    option: /(?:\/user:\S{1,64}|use (?:[A-Z]: )?\\\\\S{1,128}) (?=[^\s/])/,
    secret: 'net use Z: \\\\s\\x /user:me ⟦pw⟧',
    harmless: 'net use Z: /delete',
  },
  {
    label: 'net user',
    name: /\bnet\b/i,
    option: /(?<=(?:net|Net|NET|\.exe)\W{1,40})user \S{1,64} (?=[^\s/])/,
    secret: 'net user anna ⟦P@ssw0rd1⟧ /add',
    harmless: 'net user anna /delete',
  },
  {
    label: 'kubectl create secret',
    name: /\bcreate secret\b/,
    option: /--from-literal ["']?[\w.-]{1,64}=/,
    secret: 'kubectl create secret generic x --from-literal=pw=⟦pw⟧',
    harmless: 'kubectl create configmap x --from-literal=a=b',
  },
  {
    label: 'programs that take /p',
    name: /\b(?:xfreerdp|signtool|cmdkey|schtasks)\b/,
    option: /\/(?:p|rp|pass)(?::| )/,
    secret: 'xfreerdp /v:host /u:me /p:⟦pw⟧',
    harmless: 'xfreerdp /v:host /u:me',
  },
  {
    label: 'SNMP tools',
    name: /\bsnmp\w+/,
    option: /-[AX] /,
    secret: 'snmpget -v3 -A ⟦pw⟧ h',
    harmless: 'snmpget -v2c -c public h',
  },
  {
    label: 'lftp',
    name: /\blftp\b/,
    option: /-u [\w.@-]{1,64},/,
    secret: 'lftp -u me,⟦pw⟧ sftp://h',
    harmless: 'lftp -u me sftp://h',
  },
  {
    label: 'Bitwarden and Vault',
    name: /\b(?:bw|vault)\b/,
    option: /(?:unlock|unseal|login) (?=\w)/,
    secret: 'bw unlock ⟦pw⟧',
    harmless: 'vault login -method=oidc',
  },
  {
    label: 'the MinIO client',
    name: /\bmc alias\b/,
    option: /set \S{1,64} \S{1,200} \S{1,64} /,
    secret: 'mc alias set s3 http://h id ⟦pw⟧',
    harmless: 'mc alias list',
  },
  {
    label: 'rabbitmqctl',
    name: /\brabbitmqctl\b/,
    option: /(?:add_user|change_password|authenticate_user) \S{1,64} /,
    secret: 'rabbitmqctl add_user app ⟦pw⟧',
    harmless: 'rabbitmqctl list_users',
  },
  {
    label: 'sqlplus',
    name: /\bsqlplus\b/,
    option: /["']?[\w.$#-]{1,64}\/(?=[^\s@/]{1,64}@)/,
    secret: 'sqlplus app/⟦pw1@db⟧',
    harmless: 'sqlplus / as sysdba',
  },
  {
    label: 'Samba clients',
    name: /\bsmb\w+|\brpcclient\b/,
    option: /(?:-U|--user) ["']?[^\s%"']{1,64}%/,
    secret: 'smbclient -U me%⟦pw⟧ //s/x',
    harmless: 'smbclient -U me //s/x',
  },
  // The rule for `-u name:password` in commands.ts skips values that could be a Docker group
  // (`node:node`) or a path (`host:/a`). After curl, they are passwords.
  {
    label: 'curl --user',
    name: /\bcurl\b/,
    option: /(?:-\w{0,8}u|-U|--user|--proxy-user) ["']?(?!["']?\+)[^\s:"']{0,64}:(?=[^\s"'])/,
    secret: 'curl -u admin:⟦admin⟧ x',
    harmless: 'curl "x?t=$(date -u +%H:%M)"',
  },
  {
    label: 'curl --cookie',
    name: /\bcurl\b/,
    option: /(?:-b|--cookie) (?=["']?[\w.%-]{1,64}=)/,
    secret: "curl -b '⟦sid=a⟧' x",
    harmless: 'curl -b cookies.txt x',
  },
];

/** Matches the name of any program that takes a secret as an argument. */
export const ANY_PROGRAM: Readonly<RegExp> = new RegExp(
  PROGRAMS.map(({ name }) => name.source).join('|'),
  'i',
);

/** One rule for each of the programs. */
export const PROGRAM_ARGUMENTS: readonly Rule[] = PROGRAMS.map(
  ({ label, name, option, secret, harmless }) => ({
    finds: `secret arguments of ${label}`,
    needs: ANY_PROGRAM,
    command: name,
    before: new RegExp(`(?<=[\\s"'])${option.source.replaceAll(' ', SEPARATOR)}`, 'g'),
    accepts: isLiteral,
    secret: [secret],
    harmless: [harmless],
  }),
);

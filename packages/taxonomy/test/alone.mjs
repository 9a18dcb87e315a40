// Runs in a project that has only this package installed: see tools/packaging/README.md.
export const expected = [
  [],
  'rm: /home/kim: denied',
  '"capture":"metadata","data":{"tool":{"name":"Bash"},"error":{"type":"exit"}}}',
];

export const run = ({ logged: [[issues], [message], [json]] }) => [
  issues,
  message,
  json.slice(json.indexOf('"capture"')),
];

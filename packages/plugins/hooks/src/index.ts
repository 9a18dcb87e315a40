export { saveChoices } from './choices.js';
export { hooksPlugin, PROGRAM, type Program } from './plugin.js';
export { hookFolders } from './socket.js';

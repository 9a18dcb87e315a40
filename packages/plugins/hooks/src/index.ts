export { saveChoices } from './choices.js';
export { hooksPlugin, INSTALLATION, type Installation } from './plugin.js';
export { hookFolders } from './socket.js';

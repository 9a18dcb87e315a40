export { type MqttOptions, type MqttServer, serveMqtt } from './server.js';

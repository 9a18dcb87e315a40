export { checkAddress } from './transport/address.js';

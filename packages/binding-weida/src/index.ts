export { weidaBinding, type WeidaBindingOptions } from './weida-binding.js';

// Entry `@aepkit/binding-weida/server`: the binding without an endpoint around it.
export { weidaBinding, type WeidaBindingOptions } from './weida-binding.js';

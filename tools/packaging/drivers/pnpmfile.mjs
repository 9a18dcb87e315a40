import { withCommonJsTypes } from '../../scripts/commonjs-types.mjs';

// A release and `pack:kit` do the same to their copies of each package.
export const hooks = { beforePacking: withCommonJsTypes };

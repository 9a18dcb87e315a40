/**
 * Header of a response: the agent that has called expects `{}` from a hook that has nothing to say.
 * Its value means nothing. So a response cannot make a hook print anything else.
 */
export const EXPECTS_JSON_HEADER = 'aep-expects-json';

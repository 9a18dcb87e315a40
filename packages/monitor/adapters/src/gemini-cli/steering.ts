import { END_TURN, type Steering } from '../kit/index.js';

export const steering: Steering = {
  pausePoints: { BeforeTool: { pauses: true, stop: END_TURN }, AfterTool: { stop: END_TURN } },
};

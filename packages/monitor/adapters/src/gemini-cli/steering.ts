import { END_TURN, type Steering } from '@aepkit/adapter-kit';

/** How Gemini CLI can be stopped and paused. Read by the collector. */
export const steering: Steering = {
  pausePoints: { BeforeTool: { pauses: true, stop: END_TURN }, AfterTool: { stop: END_TURN } },
};

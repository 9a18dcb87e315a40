interface SampleEvent {
  readonly type: string;
  readonly session: string;
}

export function createSampleWork(): SampleEvent[];
export function withoutText(events: readonly SampleEvent[], session: string): SampleEvent[];

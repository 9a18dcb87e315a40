/** The log of an endpoint. It never contains a token, a query string, or content of an Event. */
export interface EndpointLog {
  info(info: object, message: string): void;
  warn(info: object, message: string): void;
  error(info: object, message: string): void;
  debug(info: object, message: string): void;
}

/** A log that drops everything. */
export const SILENT_LOG: EndpointLog = {
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  debug: () => undefined,
};

const isoTime = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?$/;
const dayMs = 86_400_000;

/**
 * toTimestamp converts a date parameter to RFC 3339, or returns undefined if it isn't a time. n8n's date picker gives a time without an
 * offset, which is meant in timeZone. Expressions give a Date or a Luxon DateTime.
 */
export function toTimestamp(value: unknown, timeZone: string): string | undefined {
  const text: unknown = typeof value === 'object' ? JSON.parse(JSON.stringify(value)) : value;
  const match = typeof text === 'string' && isoTime.exec(text.trim());
  if (!match) return undefined;
  const [, date, time, offset] = match;
  const parsed = Date.parse(`${date}T${time}${offset ?? 'Z'}`);
  // Date.parse turns February 30 into a day in March.
  if (Number.isNaN(parsed) || !new Date(date).toISOString().startsWith(date)) return undefined;
  if (offset) return new Date(parsed).toISOString();

  // Around a change of the clocks, a repeated time means the first one, and a skipped time moves forward.
  const candidates = [parsed - dayMs, parsed + dayMs].map((instant) => parsed - offsetMs(instant, timeZone));
  return new Date(candidates.find((instant) => instant + offsetMs(instant, timeZone) === parsed) ?? candidates[0]).toISOString();
}

function offsetMs(instant: number, timeZone: string): number {
  const name = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' }).format(instant);
  const [, sign, hours, minutes] = /GMT([+-])(\d\d):(\d\d)/.exec(name) ?? ['', '+', '0', '0'];
  return (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * 60_000;
}

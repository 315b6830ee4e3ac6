/** Numbers, times and Slurm's words, written the same way in every view. */
const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const NUMBERS = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });
const TIME = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' };
const TIMES = new Intl.DateTimeFormat('en', TIME);
const DATES = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric', ...TIME });
const YEARS = new Intl.DateTimeFormat('en', { year: 'numeric', month: 'short', day: 'numeric', ...TIME });
/** Beyond this, a date without its year could be in the past or in the future. */
const OBVIOUS_YEAR = 150 * DAY;

/** Stands for a value that does not apply. */
export const NONE = '–';

/** @param {number} value 1234 becomes "1,234" */
export const count = (value) => NUMBERS.format(value);

/**
 * "1 node", "2 nodes".
 * @param {number} value
 * @param {string} noun
 */
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

/**
 * @param {number} part
 * @param {number} whole
 */
export const percent = (part, whole) => (whole ? `${Math.round((100 * part) / whole)}%` : NONE);

/** @param {number} mib 1536 becomes "1.5 GiB" */
export function memory(mib) {
  const units = ['MiB', 'GiB', 'TiB', 'PiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, mib)) / 10));
  return `${count(mib / 1024 ** power)} ${units[power]}`;
}

/** @param {number} seconds 3900 becomes "1h 5m": the two largest units */
export function duration(seconds) {
  const whole = Math.max(0, Math.floor(seconds));
  const two = (large, largeName, small, smallName) => {
    const rest = Math.floor((whole % large) / small);
    return `${Math.floor(whole / large)}${largeName}${rest ? ` ${rest}${smallName}` : ''}`;
  };
  if (whole >= DAY) return two(DAY, 'd', HOUR, 'h');
  if (whole >= HOUR) return two(HOUR, 'h', MINUTE, 'm');
  return whole >= MINUTE ? two(MINUTE, 'm', 1, 's') : `${whole}s`;
}

/** @param {number} time epoch seconds. Shown in the browser's zone, with the date unless today */
export function dateTime(time) {
  const date = new Date(time * 1000);
  if (Math.abs(time - Date.now() / 1000) > OBVIOUS_YEAR) return YEARS.format(date);
  return (date.toDateString() === new Date().toDateString() ? TIMES : DATES).format(date);
}

/**
 * "5m ago", "in 2h".
 * @param {number} time epoch seconds
 * @param {number} now epoch seconds
 */
export function relative(time, now) {
  const distance = Math.abs(time - now);
  if (distance < MINUTE) return time > now ? 'in under 1m' : 'just now';
  const text = duration(distance - (distance % MINUTE));
  return time > now ? `in ${text}` : `${text} ago`;
}

/** @param {string} constant "NODE_FAIL" becomes "Node fail" */
export function words(constant) {
  return constant.charAt(0).toUpperCase() + constant.slice(1).toLowerCase().replaceAll('_', ' ');
}

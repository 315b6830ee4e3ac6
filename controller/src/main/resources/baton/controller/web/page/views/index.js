/** The list of views. The first whose path matches is shown. */
import { Job } from './job.js';
import { Queue } from './queue.js';

/**
 * @typedef {object} View
 * @property {string} path such as `/jobs/:id`
 * @property {Function} component gets `params` from the path and `query`
 * @property {string} [title] puts the view into the navigation
 * @property {string} [under] the path of the navigation's entry that this view belongs to
 */

/** @type {View[]} */
export const VIEWS = [
  { path: '/', title: 'Queue', component: Queue },
  { path: '/jobs/:id', under: '/', component: Job },
];

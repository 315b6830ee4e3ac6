/** The list of views. The first whose path matches is shown. */
import { Controllers } from './controllers.js';
import { Job } from './job.js';
import { Migration } from './migration.js';
import { Node } from './node.js';
import { Nodes } from './nodes.js';
import { Overview } from './overview.js';
import { Queue } from './queue.js';
import { Reservations } from './reservations.js';

/**
 * @typedef {object} View
 * @property {string} path such as `/jobs/:id`
 * @property {Function} component gets `params` from the path and `query`
 * @property {string} [title] puts the view into the navigation
 * @property {boolean} [forOperators] leaves it out of an ordinary user's navigation
 * @property {string} [under] the path of the navigation's entry that this view belongs to
 */

/** @type {View[]} */
export const VIEWS = [
  { path: '/', title: 'Queue', component: Queue },
  { path: '/jobs/:id', under: '/', component: Job },
  { path: '/overview', title: 'Overview', component: Overview },
  { path: '/nodes', title: 'Nodes', component: Nodes },
  { path: '/nodes/:name', under: '/nodes', component: Node },
  { path: '/reservations', title: 'Reservations', component: Reservations },
  { path: '/controllers', title: 'Controllers', component: Controllers },
  { path: '/migration', title: 'Migration', component: Migration, forOperators: true },
];

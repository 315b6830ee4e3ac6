/** Decides which nodes could ever run a job, given its size, features, memory and GRES. */
package baton.controller.rules.fit;

/** Access to the agent's host: files, programs, daemons and hardware. */
package baton.agent.host;

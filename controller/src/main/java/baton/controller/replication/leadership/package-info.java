/** Who leads, and the proof that he still does. */
package baton.controller.replication.leadership;

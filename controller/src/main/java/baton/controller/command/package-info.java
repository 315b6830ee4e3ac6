/**
 * The commands of the state machine, which are stored in the Raft log. The records are generated
 * from {@code src/main/schema/command}.
 */
package baton.controller.command;

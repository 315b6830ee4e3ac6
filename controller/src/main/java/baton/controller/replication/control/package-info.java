/** The way into the group for those who are no member yet, or only ask. */
package baton.controller.replication.control;

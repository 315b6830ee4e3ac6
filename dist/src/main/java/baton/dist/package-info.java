/** The {@code baton} command and its subcommands. */
package baton.dist;

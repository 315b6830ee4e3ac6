/** Helpers for all subcommands: tables, JSON, progress lines, logging, signals and exit codes. */
package baton.dist.console;

/** {@code baton watch}: prints the controllers' events, and waits for jobs. */
package baton.dist.watch;

/** Fails the build if a released layout changes unintentionally. */
package baton.protocol.evolve;

/** The entry point of the code generator, which the build runs. */
package baton.protocol.generator;

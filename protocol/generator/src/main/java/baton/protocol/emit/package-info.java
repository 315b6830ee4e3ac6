/** Generates value classes, codecs, samples and reference pages from validated schemas. */
package baton.protocol.emit;

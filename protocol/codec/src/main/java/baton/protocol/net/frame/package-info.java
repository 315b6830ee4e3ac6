/** Encodes and decodes message frames: header, credential and body. */
package baton.protocol.net.frame;

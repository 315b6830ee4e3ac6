/** Parses a StateSaveLocation into records. It reports damage and keeps the intact records. */
package baton.importer.read;

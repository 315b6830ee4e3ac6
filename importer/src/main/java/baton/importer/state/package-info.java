/** Describes the files of a StateSaveLocation: their names, formats and possible faults. */
package baton.importer.state;

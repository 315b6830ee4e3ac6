/**
 * Imports slurmctld's StateSaveLocation into Baton's state and exports it back. Start at {@code
 * StateImporter} and {@code StateExporter}.
 */
package baton.importer;

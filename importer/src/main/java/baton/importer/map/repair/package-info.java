/** What an import corrects because other records are left out or have changed since the save. */
package baton.importer.map.repair;

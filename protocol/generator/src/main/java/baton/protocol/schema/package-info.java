/** Parses and validates schemas: types, ranges, order, conditions and limits. */
package baton.protocol.schema;

/**
 * The immutable tables of the cluster state. Only this package uses the underlying collection
 * library (ADR 0020).
 */
package baton.controller.model.collection;

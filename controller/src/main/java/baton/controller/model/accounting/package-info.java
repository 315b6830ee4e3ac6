/** Value types for accounting: database ids and TRES amounts. */
package baton.controller.model.accounting;

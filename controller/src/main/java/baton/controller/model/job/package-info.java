/** Value types for jobs, such as dependencies and array tasks. They depend on no stored record. */
package baton.controller.model.job;

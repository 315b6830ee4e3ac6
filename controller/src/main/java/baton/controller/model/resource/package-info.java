/** Allocatable resources and their arithmetic. These types depend on no stored record. */
package baton.controller.model.resource;

/** The model of machines that run an agent: names, roles, mesh addresses and key rotation steps. */
package baton.controller.model.machine;

/** Changes a node's availability: draining, faults, reasons and power-up. */
package baton.controller.apply.health;

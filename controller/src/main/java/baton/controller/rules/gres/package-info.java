/** Generic resources (GRES): parses, validates and formats node inventories and requests. */
package baton.controller.rules.gres;

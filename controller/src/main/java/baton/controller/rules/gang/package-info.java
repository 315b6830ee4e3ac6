/** Which jobs may hold the same cores under gang scheduling, and which may run together. */
package baton.controller.rules.gang;

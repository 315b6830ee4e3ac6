/** Builds the configuration that {@code scontrol show config} displays. */
package baton.controller.conf.shown;

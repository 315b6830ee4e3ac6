/** What a partition allows. */
package baton.controller.rules.partition;

/**
 * Compares Baton's responses and scheduling decisions with slurmctld's. The rules in {@code
 * rules.txt} classify each difference.
 */
package baton.shadow.compare;

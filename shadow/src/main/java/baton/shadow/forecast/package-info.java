/** What Baton would do with a copied cluster, in simulated time. */
package baton.shadow.forecast;
